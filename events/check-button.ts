/**
 * A check run button. `requestTag` names one approval request and `digest` is the short plan digest. A click on a stale page therefore
 * cannot decide a newer request, even for the same plan.
 */
export type CheckButton =
  | { readonly verb: 'approve' | 'reject'; readonly digest: string; readonly requestTag: string }
  | { readonly verb: 'reconcile' };

const letters = { approve: 'a', reject: 'r' } as const;

/** GitHub limits a button identifier to 20 characters. A decision uses all of them: `a:3f2a9c81e4d0Vb3x_Q`. */
export const formatButtonId = (button: CheckButton): string =>
  button.verb === 'reconcile' ? button.verb : `${letters[button.verb]}:${button.digest}${button.requestTag}`;

/** Returns undefined for an identifier that Lockkeeper did not create. */
export function parseButtonId(identifier: string): CheckButton | undefined {
  if (identifier === 'reconcile') return { verb: identifier };
  const [, letter, digest, requestTag] = /^([ar]):([0-9a-f]{12})([\w-]{6})$/.exec(identifier) ?? [];
  if (digest === undefined || requestTag === undefined) return undefined;
  return { verb: letter === 'a' ? 'approve' : 'reject', digest, requestTag };
}
