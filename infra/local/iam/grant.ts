import { z } from 'zod';

/** One action on one resource pattern that a caller's role allows or denies. */
export interface Grant {
  readonly entry: string;
  readonly effect: 'Allow' | 'Deny';
  readonly action: string;
  readonly resource: string;
  /** Operator, then condition key, then the patterns. */
  readonly condition: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>>;
}

const strings = z.union([z.array(z.string()), z.string().transform((value) => [value])]);

/** Strict, because ignoring NotAction or NotResource would change a statement's meaning. */
const statement = z.strictObject({
  Sid: z.string().optional(),
  Effect: z.enum(['Allow', 'Deny']),
  Action: strings,
  Resource: strings,
  Condition: z.record(z.string(), z.record(z.string(), strings)).default({}),
});

const role = z.looseObject({
  Policies: z.array(z.object({ PolicyDocument: z.object({ Statement: z.array(statement) }) })).default([]),
});

/** Flattens the inline policies of a role, given its resolved properties. */
export const grantsOf = (entry: string, properties: unknown): Grant[] =>
  role
    .parse(properties)
    .Policies.flatMap(({ PolicyDocument }) => PolicyDocument.Statement)
    .flatMap(({ Effect, Action, Resource, Condition }) =>
      Action.flatMap((action) =>
        Resource.map((resource) => ({ entry, effect: Effect, action, resource, condition: Condition })),
      ),
    );
