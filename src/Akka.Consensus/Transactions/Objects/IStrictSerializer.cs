namespace Akka.Consensus.Transactions;

/// <summary>
/// A serializer of this library, with which no call may commit a value that is certainly altered. The application's own serializers
/// may alter values on purpose, so they get only the general checks, and only in ExecuteAsync.
/// </summary>
internal interface IStrictSerializer
{
    /// <summary>Whether it writes the same content for both. It does for a value that a converter has rounded.</summary>
    bool WritesSame(object value, object readBack);
}
