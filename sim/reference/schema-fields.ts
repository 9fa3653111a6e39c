/**
 * With `satisfies`, the type checker reports a field of the type that a schema's properties lack. The schemas are not
 * generated from the types, which require fields that stored results lack, and do not say which numbers are integers.
 */
export type FieldsOf<Described> = { readonly [Name in keyof Described]-?: object };
