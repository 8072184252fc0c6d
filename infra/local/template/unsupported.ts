import { LockkeeperError } from '../../../shared/errors/error.ts';

/** The error for an unsupported template feature. `where` is the logical id. */
export function unsupported(where: string, what: string): LockkeeperError {
  return new LockkeeperError({ code: 'TEMPLATE_UNSUPPORTED', message: `${where}: ${what}`, details: { where } });
}
