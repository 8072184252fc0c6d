import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { assumedState } from '../../../../shared/iac/terraform/state/assumed-state.ts';
import { stateAddresses } from '../../../../shared/iac/terraform/state/state-addresses.ts';
import type { PlannedOutput } from '../../../../shared/model/iac/upstream.ts';
import { isInstalled } from '../../../../test/support/installed-tools.ts';
import { openJobFixture, workOn } from '../../job.fixture.ts';

const named = (name: string): Record<string, PlannedOutput> => ({ name: { value: `"${name}"`, sensitive: false } });

/** A bucket in which every object is the same state. */
async function startBucket(): Promise<string> {
  const server = createServer(({ url = '' }, response) => {
    const body = url.includes('list-type') ? '<ListBucketResult/>' : assumedState(named('stored'), () => null);
    response.writeHead(200, { 'content-length': Buffer.byteLength(body) }).end(body);
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe.skipIf(!['terraform', 'tofu'].every(isInstalled)).each(['terraform', 'tofu'])('%s', (tool) => {
  it('redirects only the instances that name the upstream state in a bucket', async () => {
    const fixture = openJobFixture();
    const source = await fixture.source({
      'stack/main.tf': `terraform {\n backend "local" { path = "${fixture.folder}/state" }\n}
        locals { places = [["net", "prod"], ["env:/prod/net", null], ["net", null], ["other", "default"]] }
        data "terraform_remote_state" "all" {
          count     = length(local.places)
          backend   = "s3"
          workspace = local.places[count.index][1]
          config = {
            bucket = "states", key = local.places[count.index][0], region = "eu-west-1"
            endpoints  = { s3 = "${await startBucket()}" }, use_path_style = true
            access_key = "test", secret_key = sensitive("test")
            skip_credentials_validation = true, skip_requesting_account_id = true, skip_metadata_api_check = true
          }
        }
        output "names" {
          value = <<-END
            \${join(",", data.terraform_remote_state.all[*].outputs.name)}
          END
          depends_on = [data.terraform_remote_state.all]
        }`,
    });
    const next = {
      addresses: stateAddresses({ type: 's3', config: { bucket: 'states', key: 'net' } }, 'prod', {}),
      outputs: { ...named('planned'), id: { value: 'null', unknown: 'true', sensitive: false } },
      before: named('old'),
      changesOutputs: true,
      changesResources: true,
    };
    const assumes = { stacks: [{ line: 'net', path: 'net', next }], unknownVariables: {}, hasDoubt: false };
    const outcome = await fixture.job(workOn(source, { tool, assumes, discardsPlan: true }));
    expect(outcome, outcome.toolOutput).toMatchObject({
      plan: { outputs: { names: { value: 'planned,planned,stored,stored\n' } }, gaps: { unknown: [], today: [] } },
    });
  });
});
