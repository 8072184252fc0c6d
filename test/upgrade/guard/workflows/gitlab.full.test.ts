import { testHost } from './test-host.ts';

testHost('gitlab');
