import { z } from 'zod';
import { isKeep, type Params, type PlanValue } from '../../../model/config/plan.ts';
import { secretsIn } from '../../../plan/references.ts';
import { invalid } from '../../params/param.ts';
import { valueTree } from '../../params/value-tree.ts';
import { apiName, checkPlaceholders, contentType, path, variables } from '../resource/params.ts';

const method = z.enum(['POST', 'PUT', 'PATCH', 'DELETE']);

const undo = z.strictObject({
  method: method.optional().meta({ description: 'HTTP method. Default: `POST`.' }),
  path,
  body: z.record(z.string(), valueTree).optional().meta({ description: 'Request body. Cannot contain secrets, because it is stored until sent.' }),
});

export const params = z
  .strictObject({
    api: apiName,
    method: method.optional().meta({ description: 'HTTP method. Default: `POST`.' }),
    path,
    vars: variables.optional(),
    body: z.record(z.string(), valueTree).optional().meta({ description: 'Request body.' }),
    content_type: contentType.optional(),
    trigger: valueTree.optional().meta({
      description: 'The request is sent again when these values change. Default: the method, path and body.',
    }),
    idempotency_key: z
      .union([z.literal(true), z.string().regex(/^[A-Za-z][A-Za-z0-9-]*$/)])
      .optional()
      .meta({
        description: 'Sends an idempotency key so that the API can ignore duplicates. Use `true` for the `Idempotency-Key` header, or give a header name.',
      }),
    done_status: z.array(z.int().min(400).max(599)).optional().meta({ description: 'Error status codes to treat as success.' }),
    undo: undo.optional().meta({ description: 'Request to send on destroy if the action has run. Default: none.' }),
  })
  .superRefine(({ path: own, undo: undoRequest, vars = {} }, context) => {
    const declared = Object.keys(vars);
    for (const message of checkPlaceholders(own, declared, false)) context.addIssue({ code: 'custom', path: ['path'], message });
    for (const message of checkPlaceholders(undoRequest?.path ?? '', declared, false)) context.addIssue({ code: 'custom', path: ['undo', 'path'], message });
  });

/** @throws LockkeeperError PARAM_INVALID if any value is `keep`, or `undo` contains a secret. */
export function validateActionParams(given: Params): Params {
  const undoRequest = given['undo'];
  if (undoRequest !== undefined && secretsIn({ undo: undoRequest }).length > 0)
    throw invalid('`undo` cannot contain a secret, because the request is stored until it is sent.');
  const kept = Object.entries(given).find(([, value]) => hasKeep(value));
  if (kept) throw invalid(`\`${kept[0]}\` cannot use \`keep\`, because an action has no live value to keep.`);
  return given;
}

function hasKeep(value: PlanValue): boolean {
  if (isKeep(value)) return true;
  return typeof value === 'object' && value !== null && Object.values(value).some((inside) => hasKeep(inside as PlanValue));
}
