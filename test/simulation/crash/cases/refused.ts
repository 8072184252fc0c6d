import { LockkeeperError } from '../../../../shared/errors/error.ts';

/** A permanent provider error. */
export const refused = new LockkeeperError({ code: 'PROVIDER_INVALID', message: 'The provider refuses this.' });
