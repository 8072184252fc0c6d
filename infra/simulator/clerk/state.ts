/** One Clerk instance and its redirect URLs, oldest first. */
export interface ClerkState {
  readonly instance: { readonly id: string; readonly environment: 'development' | 'production' };
  readonly redirects: ClerkRedirect[];
  readonly settings: {
    /** Caps the requested page size. */
    pageSize: number;
    /** Whether `paginated=true` returns `{data, total_count}` instead of an array. */
    envelope: boolean;
  };
}

export interface ClerkRedirect {
  readonly id: string;
  url: string;
  readonly createdAt: number;
  updatedAt: number;
}
