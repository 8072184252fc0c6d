/** The halves of a store that has roles. `production` holds every protected environment. */
export const roleSides = ['preview', 'production'] as const;
export type RoleSide = (typeof roleSides)[number];

/** The part of a store that one database role reads and writes. A store without roles has only `single`. */
export type StoreSide = RoleSide | 'single';

/** The optional `review` role has no side. It reads a part of production's, to plan before a merge. */
export const databaseRoles = [...roleSides, 'review'] as const;
export type DatabaseRole = (typeof databaseRoles)[number];
