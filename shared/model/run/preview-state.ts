/** What the policy's `previews` and a plan's `paths` decided for a pull request. Times are ISO 8601. */
export type PreviewState = ActivePreview | WithheldPreview;

export interface ActivePreview {
  readonly state: 'active';
  /** When it is removed, unless there is activity first. */
  readonly expiresAt?: string;
  /** It was removed earlier, so its data is new. */
  readonly fresh?: true;
}

export type WithheldPreview =
  | { readonly state: 'skipped'; readonly reason: 'label'; readonly label: string }
  | { readonly state: 'skipped'; readonly reason: 'draft' | 'paths' | 'closed' }
  | { readonly state: 'queued'; readonly max: number }
  /** `incomplete`: the commit's last apply had not succeeded, and expiry must not make its check pass. */
  | { readonly state: 'expired'; readonly idleSince: string; readonly incomplete?: true };

export const isWithheld = (preview: PreviewState | undefined): preview is WithheldPreview =>
  preview !== undefined && preview.state !== 'active';

export const isSkippedForPaths = (preview: PreviewState | undefined): boolean =>
  preview?.state === 'skipped' && preview.reason === 'paths';
