/** One table, as psql 15 has written it in the time zone Europe/Amsterdam. */

/** `\copy t to … csv header` */
export const CSV = ["id,note,is_paid,paid_at,price,ratio,photo,extra","9223372036854775807,\"Zoë said \"\"hi\"\", C:\\new\r","line\",t,2030-01-31 13:00:00.123456+01,12345678901234567890.10,0.30000000000000004,\\x00ff,\"{\"\"a\"\": [1, {\"\"$date\"\": \"\"2030-01-01T00:00:00Z\"\"}]}\"","2,\"\",f,1900-01-01 00:19:32+00:19:32,0.50,1e-300,\\x,\"\"\"5\"\"\"","3,,,,,,,",""].join("\n");

/** `\copy t to … with (header)` */
export const TEXT = ["id\tnote\tis_paid\tpaid_at\tprice\tratio\tphoto\textra","9223372036854775807\tZoë said \"hi\", C:\\\\new\\r\\nline\tt\t2030-01-31 13:00:00.123456+01\t12345678901234567890.10\t0.30000000000000004\t\\\\x00ff\t{\"a\": [1, {\"$date\": \"2030-01-01T00:00:00Z\"}]}","2\t\tf\t1900-01-01 00:19:32+00:19:32\t0.50\t1e-300\t\\\\x\t\"5\"","3\t\\N\t\\N\t\\N\t\\N\t\\N\t\\N\t\\N",""].join("\n");

/** `select row_to_json(t) from t` */
export const JSON_LINES = ["{\"id\":9223372036854775807,\"note\":\"Zoë said \\\"hi\\\", C:\\\\new\\r\\nline\",\"is_paid\":true,\"paid_at\":\"2030-01-31T13:00:00.123456+01:00\",\"price\":12345678901234567890.10,\"ratio\":0.30000000000000004,\"photo\":\"\\\\x00ff\",\"extra\":{\"a\": [1, {\"$date\": \"2030-01-01T00:00:00Z\"}]}}","{\"id\":2,\"note\":\"\",\"is_paid\":false,\"paid_at\":\"1900-01-01T00:19:32+00:19:32\",\"price\":0.50,\"ratio\":1e-300,\"photo\":\"\\\\x\",\"extra\":\"5\"}","{\"id\":3,\"note\":null,\"is_paid\":null,\"paid_at\":null,\"price\":null,\"ratio\":null,\"photo\":null,\"extra\":null}",""].join("\n");
