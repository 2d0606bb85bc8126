import stringWidth from 'string-width';

/** @param width columns of the terminal */
export function fits(line: string, width: number): boolean {
  return stringWidth(line) <= width;
}

/**
 * Breaks a text at spaces.
 * @param width undefined: one line
 * @param hanging begins the further lines, which by default are indented more if the first is indented
 */
export function paragraph(
  text: string,
  width = Infinity,
  indent = '',
  hanging = indent && `${indent}  `,
): string[] {
  const [first = '', ...words] = text.split(' ');
  const lines: string[] = [];
  let line = indent + first;
  for (const word of words) {
    if (fits(`${line} ${word}`, width)) line += ` ${word}`;
    else {
      lines.push(line);
      line = hanging + word;
    }
  }
  return [...lines, line];
}

/** Joins up to `limit` names and counts the rest, as in `a, b and 7 more`. */
export function namesText(names: readonly string[], limit: number): string {
  const more = names.length > limit ? ` and ${names.length - limit} more` : '';
  return names.slice(0, limit).join(', ') + more;
}
