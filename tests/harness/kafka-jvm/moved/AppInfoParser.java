package org.apache.kafka.common.utils;

/** Kafka 4.4 has moved this class. The file connectors of the previous release still call it here. */
public final class AppInfoParser {
    public static String getVersion() {
        return org.apache.kafka.common.utils.internals.AppInfoParser.getVersion();
    }
}
