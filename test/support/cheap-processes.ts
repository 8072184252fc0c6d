/** A Vitest setup file. Vitest runs it again for each test file, but what it imports only once per process. */
import './git-proxy/install.ts';
import './tools/frugal-cluster-tools.ts';
import './tools/packed-tool-job.ts';
