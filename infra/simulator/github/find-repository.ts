import { pick } from '../kit/edit.ts';
import type { Context, Repository } from './state.ts';

/** The repository that an edit or a webhook names. @throws NotFoundError */
export const repositoryOf = ({ state }: Context, wanted: string | undefined): Repository =>
  pick('repository', state.repositories, wanted, ({ id, owner, name }) => [String(id), `${owner}/${name}`]);
