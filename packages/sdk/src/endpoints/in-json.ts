/** A type of the protocol as the API's JSON has it, where some of its fields have another type, and some are added. */
export type InJson<T, Fields> = Omit<T, keyof Fields> & Fields;

/** A type whose fields `Names` are omitted from JSON when they are empty. */
export type Sparse<T, Names extends keyof T> = InJson<T, Partial<Pick<T, Names>>>;
