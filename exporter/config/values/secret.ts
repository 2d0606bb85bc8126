export const MASK = '***';

/** A string that stays hidden when the object is printed, serialized or inspected. */
export class Secret {
  readonly #value: string;

  constructor(value: string) {
    this.#value = value;
  }

  /** The text itself, to be passed on to a connection and nowhere else. */
  reveal(): string {
    return this.#value;
  }
}
