/**
 * `node test/contract/recipes/verify.ts <folder> [provider…]`: runs the built-in recipes and validates all their traffic against
 * `<folder>/<provider>.json` or `.yaml`, downloaded from the recipe's `source`. Updates `recorded/` for each provider that conforms.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { recipeChecks } from '../../../infra/reference/provider-checks.ts';
import { isTokenRequest } from '../../../infra/simulator/rest/oauth.ts';
import { builtinRecipes } from '../../../shared/plan/recipes/builtin/index.ts';
import { checkerFor, type ExchangeCheck } from './descriptions.ts';
import { recordingFile, recordProvider, startRecorder } from './lifecycle.ts';

const [folder = '.', ...chosen] = process.argv.slice(2);

function loadChecker(provider: string): ExchangeCheck {
  const base = join(folder, provider);
  return checkerFor(
    existsSync(`${base}.json`)
      ? JSON.parse(readFileSync(`${base}.json`, 'utf8'))
      : parse(readFileSync(`${base}.yaml`, 'utf8')),
  );
}

const recorder = await startRecorder();
for (const provider of chosen.length > 0 ? chosen : builtinRecipes.keys()) {
  try {
    const { unvalidated, except } = recipeChecks[provider] ?? {};
    const { exchanges, text } = await recordProvider(recorder, provider);
    const check: ExchangeCheck = unvalidated ? () => [] : loadChecker(provider);
    const violations = exchanges
      .filter(({ request }) => !isTokenRequest(request))
      .flatMap((exchange) =>
        check(exchange).map((found) => `${exchange.request.method} ${exchange.request.path}: ${found}`),
      )
      .filter((found) => !except?.test(found));
    if (violations.length > 0) throw new Error([...new Set(violations)].join('\n  '));
    writeFileSync(recordingFile(provider), text);
    console.log(
      `${provider}: ${exchanges.length} exchanges ${unvalidated ? 'recorded without validation' : 'conform'}`,
    );
  } catch (error) {
    console.error(`${provider}: ${(error as Error).message}`);
    process.exitCode = 1;
  }
}
await recorder.sim.stop();
