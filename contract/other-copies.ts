type ErrorClass = abstract new (...args: never[]) => Error;

/** Marks the prototype of this package's errors, in every copy of the package. */
export const OWN_ERROR = Symbol.for('redis-lock-exporter.error');

const isOrdinaryInstance = Function.prototype[Symbol.hasInstance];

/**
 * Lets `instanceof` accept errors from other copies of this package. A process has several copies when it mixes `import`
 * and `require`, or consists of several bundles. The error's id determines its class.
 *
 * @param ids the ids of this class; undefined accepts any id
 * @param name the errors' `name`, for a class that shares its id with other errors
 */
export function acceptOtherCopies(errorClass: ErrorClass, ids?: readonly string[], name?: string): void {
  Object.defineProperty(errorClass, Symbol.hasInstance, {
    value(this: unknown, value: unknown): boolean {
      if (isOrdinaryInstance.call(this as ErrorClass, value)) return true;
      // Users' subclasses inherit this function, and must not match the package's own errors.
      if (this !== errorClass || !isOwnError(value)) return false;
      return (ids === undefined || ids.includes(value.id)) && (name === undefined || name === value.name);
    },
  });
}

function isOwnError(value: unknown): value is { id: string; name: string } {
  return typeof value === 'object' && value !== null && OWN_ERROR in value;
}
