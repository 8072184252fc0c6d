export interface Release {
  readonly version: string;
  readonly commit: string;
  /** Whether its scenarios are played. The workflows that it generates always run. */
  readonly scenarios: boolean;
}

export const releases: readonly Release[] = [
  { version: '0.2.0', commit: 'db10a5834123b684e1ec163086f554728ae30b76', scenarios: false },
  { version: '0.3.0', commit: 'f8009abe2c1e06388fa64723f0e77ce5d6ee25e1', scenarios: true },
];
