import type { Problem } from '../../errors/error.ts';
import type { Plan, PlanLine, PlanPath, ReleaseContext } from '../../model/config/plan.ts';
import { hasUrlPassword } from '../../redact/url-passwords.ts';
import { parseReference } from '../../secrets/reference.ts';
import { quoted } from '../../text/quoted.ts';
import { MAX_WARNINGS } from '../../yaml/tree.ts';
import { variableValue } from '../context-variables.ts';
import { mapTexts } from '../references.ts';

/** A warning for each literal URL with a password in it. */
export const passwordWarnings = (plan: Plan): Problem[] =>
  warningsIn(plan, 'PASSWORD_IN_URL', (text) =>
    hasUrlPassword(text)
      ? 'has a password in a URL, which anyone who can read the plan file can see: write `{ secret: env://NAME }`'
      : undefined,
  );

/** A warning for each secret address that is written as a literal. */
export const secretAddressWarnings = (plan: Plan): Problem[] =>
  warningsIn(plan, 'VALUE_AMBIGUOUS', (text, _line, path) =>
    path.at(-1) !== 'secret' && parseReference(text)
      ? 'is the address of a secret, and is sent as plain text'
      : undefined,
  ).map((warning) => ({ ...warning, hint: 'To send the secret, write `{ secret: <address> }`.' }));

/** In the host of a URL, or in a bare name that ends like a domain. */
const inHost =
  /https?:\/\/[^\s/?#]{0,253}?\$\{(ctx\.scope|ctx\.git\.branch)\}|^[\w.*-]*\$\{(ctx\.scope|ctx\.git\.branch)\}[\w-]*(?:\.[\w-]+){2,}$/;

/** A warning for each host name that this release's scope or branch makes invalid. */
export const hostNameWarnings = (plan: Plan, context: ReleaseContext): Problem[] =>
  warningsIn(plan, 'HOST_NAME_INVALID', (text, line) => {
    const found = inHost.exec(text);
    const name = found?.[1] ?? found?.[2];
    if (name === undefined || line.environments?.includes(context.environment) === false) return undefined;
    const value = variableValue(name, context) ?? '';
    const isValid = value.split('.').every((label) => /^(?!-)[a-z0-9-]{1,63}(?<!-)$/i.test(label));
    return isValid
      ? undefined
      : `puts ${quoted(value)} into a host name, where it is not valid: write \`\${ctx.slug}\` instead of \`\${${name}}\``;
  });

function warningsIn(
  plan: Plan,
  code: Problem['code'],
  check: (text: string, line: PlanLine, path: PlanPath) => string | undefined,
): Problem[] {
  const warnings: Problem[] = [];
  for (const [index, line] of plan.lines.entries()) {
    mapTexts(line.params, (text, path) => {
      const found = warnings.length < MAX_WARNINGS ? check(text, line, path) : undefined;
      if (found)
        warnings.push({
          code,
          message: `line ${quoted(line.id)}: ${quoted(path.join('.'))} ${found}`,
          at: plan.positionOf(['changes', index, ...path]),
        });
      return text;
    });
  }
  return warnings;
}
