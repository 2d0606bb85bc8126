export function startsWorker(code: string): boolean;
export function inlineWorker(code: string, file: string): string;
