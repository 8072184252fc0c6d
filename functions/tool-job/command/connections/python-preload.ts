/** Code that Python loads before the command's own. It uses only the syntax of Python 3.6. */
import { fromTools } from '../../../../shared/engine/migrations/tools/registry.ts';
import { reachedFile, refusal, refusedFile, serversFile, unusedFile } from './preload-files.ts';

const sqliteModules = fromTools(({ sqliteModule }) => sqliteModule);

/** libpq opens its sockets outside Python, so this wraps each driver's own function. */
export const pythonPreload = String.raw`
import atexit, importlib.machinery, importlib.util, json, os, sys

folder = os.path.dirname(__file__)

def record(name):
    open(os.path.join(folder, name), 'w').close()

@atexit.register
def record_sqlite():
    if any(name in sys.modules for name in ${JSON.stringify(sqliteModules)}):
        record('${unusedFile}')

def check(host, port):
    with open(os.path.join(folder, '${serversFile}')) as file:
        servers = json.load(file)
    if any(one['host'] == host.lower() and one.get('port', str(port)) == str(port) for one in servers):
        return record('${reachedFile}')
    record('${refusedFile}')
    sys.stdout.flush()
    os.write(2, ('\n${refusal} %s:%s.\n' % (host or 'the local socket', port)).encode())
    os._exit(1)

def check_libpq(parsed, options):
    def setting(name):
        return str(options.get(name) or parsed.get(name) or os.environ.get('PG' + name.upper(), ''))
    hosts = (setting('host') or setting('hostaddr')).split(',')
    for host, port in zip(hosts, setting('port').split(',') * len(hosts)):
        check(host, port or 5432)

def wrap_psycopg2(module):
    connect = module.connect
    def checked(dsn=None, *args, **options):
        check_libpq(module.extensions.parse_dsn(dsn or ''), options)
        return connect(dsn, *args, **options)
    module.connect = checked

def wrap_psycopg(module):
    def wrap(connect):
        def checked(cls, conninfo='', **options):
            check_libpq(module.conninfo.conninfo_to_dict(conninfo), options)
            return connect(cls, conninfo, **options)
        return classmethod(checked)
    for cls in module.Connection, module.AsyncConnection:
        cls.connect = wrap(cls.connect.__func__)
    module.connect = module.Connection.connect

def wrap_asyncpg(module):
    connect = module.connect_utils._connect_addr
    def checked(*, addr, **options):
        check(*(addr.split('/.s.PGSQL.') if isinstance(addr, str) else addr))
        return connect(addr=addr, **options)
    module.connect_utils._connect_addr = checked

def wrap_pg8000(module):
    import inspect
    cls = getattr(module.core, 'CoreConnection', None) or module.core.Connection
    connect = cls.__init__
    def checked(*args, **options):
        given = inspect.signature(connect).bind(*args, **options).arguments
        path = given.get('unix_sock')
        check(*(path.split('/.s.PGSQL.') if path else (given.get('host') or 'localhost', given.get('port', 5432))))
        connect(*args, **options)
    cls.__init__ = checked

wrappers = {'psycopg2': wrap_psycopg2, 'psycopg': wrap_psycopg, 'asyncpg': wrap_asyncpg, 'pg8000': wrap_pg8000}

class DriverFinder:
    def find_spec(self, name, path=None, target=None):
        spec = importlib.machinery.PathFinder.find_spec(name, path) if name in wrappers else None
        if spec and spec.loader:
            load = spec.loader.exec_module
            def load_and_wrap(module):
                load(module)
                try:
                    wrappers[name](module)
                except AttributeError:
                    sys.exit('Lockkeeper cannot check where this version of %s connects. Remove connects_to.' % name)
            spec.loader.exec_module = load_and_wrap
        return spec

sys.meta_path.insert(0, DriverFinder())

# This file hides any other of its name.
hidden = importlib.machinery.PathFinder.find_spec('sitecustomize', [one for one in sys.path if one != folder])
if hidden and hidden.loader:
    hidden.loader.exec_module(importlib.util.module_from_spec(hidden))
`;
