/** The halves of a store that has roles. `production` holds every protected environment. */
export const roleSides = ['preview', 'production'] as const;
export type RoleSide = (typeof roleSides)[number];

/** The part of a store that one database role reads and writes. A store without roles has only `single`. */
export type StoreSide = RoleSide | 'single';
