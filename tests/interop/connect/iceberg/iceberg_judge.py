"""Reads Iceberg tables with PyIceberg, DuckDB and ClickHouse. judges.ts describes the lines of the input and output."""
import datetime, decimal, glob, json, math, re, sys, sysconfig

import duckdb
from chdb import session
from pyiceberg.table import StaticTable

EPOCH = datetime.datetime(1970, 1, 1)
duck, click = duckdb.connect(), session.Session()
for name in ('avro', 'httpfs', 'iceberg'):
    duck.load_extension(glob.glob(f"{sysconfig.get_path('purelib')}/duckdb_extension_{name}/**/*.duckdb_extension", recursive=True)[0])


def plain(value):
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, dict):
        return {name: plain(field) for name, field in value.items()}
    if isinstance(value, (list, tuple)):
        return [plain(item) for item in value]
    if isinstance(value, float):
        return 'NaN' if math.isnan(value) else value
    if isinstance(value, datetime.time):
        return plain(datetime.datetime.combine(EPOCH, value))
    if isinstance(value, datetime.datetime):
        return str((value - EPOCH.replace(tzinfo=value.tzinfo and datetime.UTC)) // datetime.timedelta(microseconds=1))
    if isinstance(value, datetime.date):
        return str((value - EPOCH.date()).days)
    if isinstance(value, decimal.Decimal):
        return f'{value:f}'
    return value.hex() if isinstance(value, bytes) else str(value)


def read(reader, metadata, filter=None, properties={}):
    where = 'true'
    if filter:
        column, operator, value = filter
        where = f"{column} {operator} '{value}'" if isinstance(value, str) else f'{column} {operator} {value}'
    if reader == 'PyIceberg':
        return StaticTable.from_metadata(metadata, properties).scan(row_filter=where).to_arrow()
    path = re.sub('^file:', '', metadata)
    if reader == 'DuckDB':
        return duck.sql(f"select * from iceberg_scan('{path}') where {where}").to_arrow_table()
    directory, file = path.split('/metadata/')
    source = f"icebergLocal('{directory}/', settings iceberg_metadata_file_path = 'metadata/{file}')"
    return click.query(f"select * from {source} where {where.replace('+00:00', '')}", 'ArrowTable')


def sign(method, url, headers, body, key, secret, service, region):
    from botocore import auth, awsrequest, credentials

    request = awsrequest.AWSRequest(method, url, headers, body.encode())
    request.context['timestamp'] = headers['x-amz-date']
    signer = auth.SigV4Auth(credentials.Credentials(key, secret), service, region)
    assert headers['x-amz-content-sha256'] == signer.payload(request)
    return signer.signature(signer.string_to_sign(request, signer.canonical_request(request)), request)


for line in sys.stdin:
    try:
        request = json.loads(line)
        response = {'result': plain(read(**request).to_pylist()) if 'reader' in request else sign(**request)}
    except Exception as error:
        response = {'error': repr(error)}
    print(json.dumps(response), flush=True)
