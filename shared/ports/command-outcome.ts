/** How a program on this machine ended. `stderr` is truncated but not redacted. Mask it before displaying it. */
export type CommandOutcome =
  | { readonly end: 'output'; readonly bytes: Buffer }
  | { readonly end: 'failed'; readonly exit: string; readonly bytes: Buffer; readonly stderr: string }
  | { readonly end: 'missing' | 'not-executable' | 'timed-out' | 'too-large' };
