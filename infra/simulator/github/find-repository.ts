import { z } from 'zod';
import { type Edit, findOrThrow, pick } from '../kit/edit.ts';
import type { Context, PullRequest, Repository } from './state.ts';

/** The repository that an edit or a webhook names. @throws NotFoundError */
export const repositoryOf = ({ state }: Context, wanted: string | undefined): Repository =>
  pick('repository', state.repositories, wanted, ({ id, owner, name }) => [String(id), `${owner}/${name}`]);

/** The issue or pull request with this number. @throws NotFoundError */
export const numbered = <T extends { number: number }>(what: string, place: Repository, all: T[], number: number): T =>
  findOrThrow(`${what} ${number} in ${place.owner}/${place.name}`, all, (each) => each.number === number);

export const pullIn = (place: Repository, number: number): PullRequest =>
  numbered('pull request', place, place.pulls, number);

const inRepository = z.strictObject({ repository: z.string().optional() });

/** Defines an edit of one repository. Its input may omit `repository` if there is only one. */
export function repositoryEdit<Shape extends z.ZodRawShape, Output>(
  shape: Shape,
  apply: (input: z.output<z.ZodObject<Shape>>, place: Repository, ctx: Context) => Output,
): Edit<Context, z.ZodObject<typeof inRepository.shape & Shape>, Output> {
  return {
    input: z.strictObject({ ...inRepository.shape, ...shape }),
    // The compiler cannot resolve the output of a generic shape.
    apply: (input, ctx) =>
      apply(input as never, repositoryOf(ctx, (input as z.output<typeof inRepository>).repository), ctx),
  };
}
