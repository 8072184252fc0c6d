import { apiUrls } from '../../infra/simulator/api-urls.ts';
import type { Sim } from '../../infra/simulator/sim.ts';
import type { Environment } from '../../shared/platform/aws/aws-clients.ts';
import { providerContracts } from '../contract/provider-contracts.ts';
import { blockVariable, credentialVariables } from './accounts.ts';

/** The variables that make the fake providers the accounts under test. */
export const fakeVariables = ({ urls }: Sim): Environment => ({
  ...apiUrls(urls),
  ...Object.fromEntries(
    providerContracts.flatMap(({ adapter, live }) => [
      ...credentialVariables(adapter).map((name) => [name, `fake-${name.toLowerCase()}`]),
      ...Object.entries(live.provider).map(([key, value]) => [blockVariable(adapter, key), value]),
    ]),
  ),
});
