namespace Akka.Consensus.Transactions;

/// <summary>
/// A serializer of this library, with which no call may commit an altered value. The application's own serializers may alter values on
/// purpose, so they get only the general checks, and only in ExecuteAsync.
/// </summary>
internal interface IStrictSerializer
{
    /// <summary>Whether it has read an object as raw data, because it did not know the type.</summary>
    bool HasLostType(object value, object readBack);

    /// <summary>Whether it writes the same content for both. It does for a value that a converter has rounded.</summary>
    bool WritesSame(object value, object readBack);
}
