/** The repository that the seeded providers belong to. */
export const demoRepository = { owner: 'acme', repository: 'storefront', repositoryId: 710_382_145 } as const;

/** When everything in the seed was created. */
export const seededAt = Date.UTC(2026, 0, 5, 9);
