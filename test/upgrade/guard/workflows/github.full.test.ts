import { testHost } from './test-host.ts';

testHost('github');
