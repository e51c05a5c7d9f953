import sh.crit.e2d.db.*

enum class Role { ADMIN, STAFF }

data class Address(val city: String = "")

// Annotations reach the field with or without a use-site target.
data class Person(
    @Id @Increment val id: Long = 0,
    @field:Unique val email: String = "",
    @Index val isActive: Boolean = true,
    @Index var roles: List<Role> = emptyList(),
    var groups: Map<String, List<String>> = emptyMap(),
    val nickname: String? = "none",
    val address: Address = Address(),
) {
    @delegate:Transient val domain by lazy { email.substringAfter('@') }
}

data class NoDefaults(@Id val id: Long)

data class Delegating(@Id val id: Long = 0) {
    val text by lazy { "$id" }
}

@Table("users") @JvmRecord
data class First(@Id val id: Long, @Unique val mail: String)

@Table("users")
data class Nullable(@Id val id: Long = 0, val mail: String = "", val age: Int? = null)

@Table("users")
data class Defaults(@Id val id: Long = 0, val mail: String = "", @Index val plan: String = "free")

@Table("users") @JvmRecord
data class NonNull(@Id val id: Long = 0, val mail: String = "", val tags: List<String> = emptyList())

@Table("users")
data class Renamed(@Id val id: Long = 0, val email: String? = null, val plan: String = "free")

@Table("users", version = 2)
data class Migrated(@Id val id: Long = 0, val email: String = "", @Index val plan: String = "free")

fun refused(advice: String, call: () -> Any) {
    val failure = runCatching(call).exceptionOrNull()
    check(failure is E2dbException && advice in failure.message!!) { "expected '$advice', got $failure" }
}

fun storesDataClasses(db: E2db) {
    val people = db.table(Person::class.java)
    val ann = people.insert(Person(0, "ann@example.org", false, listOf(Role.ADMIN), mapOf("a" to listOf("b")), null, Address("Oslo")))
    check(people.get(1).get() == ann)
    check(people.findOne(Person::email, ann.email).get().domain == "example.org")
    check(people.where(Filter.eq(Person::isActive, false)).explain().indexes() == listOf("isActive"))
    check(people.where(Filter.contains(Person::roles, Role.ADMIN)).list() == listOf(ann))
    check(people.where(Filter.eq(Filter.path(Person::address, Address::city), "Oslo")).list() == listOf(ann))
    refused("Person.email") { people.insert(ann.copy(id = 0)) }
    refused("give every property a default value") { db.table(NoDefaults::class.java) }
    refused("@delegate:Transient") { db.table(Delegating::class.java) }
}

fun changesTheModel(db: E2db) {
    db.table(First::class.java).insert(First(1, "ann"))
    check(db.table(Nullable::class.java).get(1).get() == Nullable(1, "ann"))
    val users = db.table(Defaults::class.java)
    check(java.util.Objects.isNull(users.get(1).get().plan))
    check(users.find(Defaults::plan, "free").isEmpty())
    refused("the row lacks [tags]") { db.table(NonNull::class.java).get(1) }
    check(db.table(Renamed::class.java).get(1).get().email == null)
    check(db.table(First::class.java).find(First::mail, "ann") == listOf(First(1, "ann")))
    val options = TableOptions.none().migrate(1) { row ->
        row.putIfAbsent("plan", "free")
        row.putIfAbsent("email", row.remove("mail"))
        row
    }
    check(db.table(Migrated::class.java, options).find(Migrated::plan, "free") == listOf(Migrated(1, "ann")))
}

fun main(args: Array<String>) = E2db.connect(E2dbConfig.of(args[0]).withNamespace("kotlin")).use {
    storesDataClasses(it)
    changesTheModel(it)
}
