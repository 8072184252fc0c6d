import { z } from 'zod';

/** Caps the requested page size. */
export const pageSize = z.int().min(1);
export const milliseconds = z.number().min(0);
/** Whether an unknown project returns 404 or is created on demand. */
export const unknownProjects = z.enum(['refuse', 'make']);
