// A monorepo or a bundler may load this package several times.

/** Makes `instanceof` accept the same class of another copy. */
export function brand(classes: Record<string, { prototype: object }>): void {
  for (const [name, own] of Object.entries(classes)) {
    const mark = Symbol.for(`malote.${name}`);
    Object.defineProperty(own.prototype, mark, { value: true });
    Object.defineProperty(own, Symbol.hasInstance, {
      value(this: object, value: unknown): boolean {
        // An application's subclass inherits this method.
        return this === own ? mark in Object(value) : Function.prototype[Symbol.hasInstance].call(this, value);
      },
    });
  }
}

/** Returns the first copy's value. Other versions use it too, so a new shape needs a new name. */
export function shared<Value>(name: string, value: Value): Value {
  return ((globalThis as Record<symbol, Value>)[Symbol.for(`malote.${name}`)] ??= value);
}
