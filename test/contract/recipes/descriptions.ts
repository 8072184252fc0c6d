/** Validates an exchange against an OpenAPI 3 document, a JSON Hyper-Schema (Heroku) or a GraphQL introspection result (Railway). */

import { buildClientSchema, graphqlSync, type IntrospectionQuery } from 'graphql';
import { type Json, objectOf } from '../../../infra/simulator/kit/message.ts';
import type { Description, Operation } from '../../../infra/simulator/published/conform.fixture.ts';
import { formBody } from '../../../infra/simulator/rest/form.ts';
import type { Exchange } from '../../../infra/simulator/wire/exchange.ts';
import { valueAt } from '../../../shared/yaml/shape-problems.ts';
import { openapiValidator } from '../published/openapi.ts';

export type ExchangeCheck = (exchange: Required<Exchange>) => readonly string[];

export function checkerFor(document: Json): ExchangeCheck {
  const introspection = objectOf(document['data']) ?? document;
  if ('__schema' in introspection) return graphqlCheck(introspection as unknown as IntrospectionQuery);
  return openapiCheck('openapi' in document ? document : herokuAsOpenapi(document));
}

/** Runs the request on the real schema, with the fake's data as the result. */
function graphqlCheck(introspection: IntrospectionQuery): ExchangeCheck {
  const schema = buildClientSchema(introspection, { assumeValid: true });
  return ({ request, answer }) => {
    const { query, variables } = request.body as { query: string; variables: Json };
    const { errors = [] } = graphqlSync({
      schema,
      source: query,
      variableValues: variables,
      rootValue: objectOf(answer.body)?.['data'],
    });
    return errors.map(({ message }) => message);
  };
}

function openapiCheck(document: Json): ExchangeCheck {
  const [requests, responses] = [
    openapiValidator(normalize(document, 'request')),
    openapiValidator(normalize(document, 'response')),
  ];
  const [server] = (document['servers'] ?? []) as { url: string }[];
  const prefix = server?.url.replace(/^\w+:\/\/[^/]+|\/$/g, '') ?? '';
  return ({ request, answer }) => {
    const isForm = request.body === undefined && request.text !== '';
    const path = request.path.replace(/^\/[^/]+/, '');
    if (!path.startsWith(prefix)) return [`the path is not below ${prefix}`];
    const sent = { ...request, path: path.slice(prefix.length), body: isForm ? typedForm(request.text) : request.body };
    return [requests.request(sent), responses.answer(sent, answer)].flatMap((found) =>
      found === 'unchecked' ? ['no such operation'] : found,
    );
  };
}

const typedForm = (text: string): unknown =>
  JSON.parse(JSON.stringify(formBody(text)).replaceAll(/:"(\d+|true|false)"/g, ':$1'));

/** Rewrites a document into the subset of OpenAPI 3.0 that the validator reads. Fakes return only some fields, so responses require none. */
function normalize(document: Json, side: 'request' | 'response'): Description {
  const schemas = objectOf(objectOf(document['components'])?.['schemas']) ?? {};
  const isReadOnly = (schema: Json | undefined): boolean =>
    (objectOf(schemas[String(schema?.['$ref']).split('/')[3] ?? '']) ?? schema)?.['readOnly'] === true;
  // The validator takes no hyphen in the name of a path parameter, as in Keycloak's `client-uuid`.
  const text = JSON.stringify(document).replaceAll(
    /(?<=\/\{\w+)-(?=\w+\})|(?<="name":"\w+)-(?=\w+","in":"path")/g,
    '_',
  );
  return JSON.parse(text, (key, value: unknown) => {
    const node = objectOf(value);
    if (!node) return value;
    const target = String(node['$ref']).split('/').slice(1);
    if (target.length > 3) return valueAt(document, target);
    const { type, required, properties, parameters } = node;
    if (Array.isArray(type))
      Object.assign(node, { type: type.find((one) => one !== 'null'), nullable: type.includes('null') });
    if (type === 'null') Object.assign(node, { type: undefined, enum: [null] });
    if (Array.isArray(required))
      node['required'] = required.filter(
        (name) => side === 'request' && !isReadOnly(objectOf(objectOf(properties)?.[name])),
      );
    if (key === 'content') node['application/json'] ??= node['application/x-www-form-urlencoded'] ?? node['*/*'];
    if (!key.startsWith('/') || !Array.isArray(parameters)) return node;
    const inherit = (operation: Operation): Operation => ({
      ...operation,
      parameters: [...parameters, ...(operation.parameters ?? [])],
    });
    return Object.fromEntries(
      Object.entries(node).map(([method, operation]) => [method, inherit(operation as Operation)]),
    );
  }) as Description;
}

interface HyperLink {
  readonly href: string;
  readonly method: string;
  readonly schema?: Json;
  readonly targetSchema?: Json;
}

function herokuAsOpenapi(document: Json): Json {
  function inline(node: unknown): unknown {
    if (Array.isArray(node)) return node.map(inline);
    if (!objectOf(node)) return node;
    const { $ref, patternProperties, definitions: _definitions, links: _links, ...rest } = node as Json;
    if ($ref) return inline(valueAt(document, String($ref).split('/').slice(1)));
    if (patternProperties) return { type: 'object', additionalProperties: Object.values(patternProperties)[0] };
    return Object.fromEntries(Object.entries(rest).map(([key, value]) => [key, inline(value)]));
  }
  const content = (schema: Json | undefined): Json | undefined =>
    schema && { content: { 'application/json': { schema: inline(schema) } } };
  const paths: Record<string, Json> = {};
  for (const name of ['app', 'team-app', 'config-var'])
    for (const link of valueAt(document, ['definitions', name, 'links']) as HyperLink[]) {
      const path = link.href.replaceAll(/\{\(%23%2Fdefinitions%2F([a-z]+)[^}]*\}/g, '{$1}');
      const response = content(link.targetSchema ?? { $ref: `#/definitions/${name}` });
      const operation = {
        parameters: [...path.matchAll(/\{(\w+)\}/g)].map(([, param]) => ({ name: param, in: 'path' })),
        requestBody: content(link.schema),
        responses: { [link.method === 'POST' ? 201 : 200]: response },
      };
      paths[path] = { ...paths[path], [link.method.toLowerCase()]: operation };
    }
  return { paths };
}
