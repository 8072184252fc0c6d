/** The type of a stored schema's records in code. `Names` maps stored names to names in code, at any depth. */
export type Renamed<S, Names extends Record<string, string>> =
  S extends Record<string, unknown>
    ? { [K in keyof S as K extends keyof Names ? Names[K] : K]: Renamed<S[K], Names> }
    : S;
